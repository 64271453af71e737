package io.tenure.cli;

import java.io.Console;
import java.util.Map;

/**
 * The capabilities of the terminal that the output goes to.
 *
 * @param isInteractive whether a person sees it on a screen that can be redrawn
 */
record Terminal(boolean isInteractive, boolean hasColour) {
  static final Terminal NONE = new Terminal(false, false);
  static final String CLEAR_SCREEN = "\033[H\033[2J";

  static Terminal of(Map<String, String> environment) {
    boolean isInteractive =
        !environment.getOrDefault("TERM", "dumb").equals("dumb") && isAttached();
    return new Terminal(
        isInteractive, isInteractive && environment.getOrDefault("NO_COLOR", "").isEmpty());
  }

  /**
   * Tells whether the output goes to a terminal. JDK 22 to 24 return a console even when the output
   * is redirected, so this method calls {@code Console.isTerminal} where it exists.
   */
  @SuppressWarnings("SystemConsoleNull")
  private static boolean isAttached() {
    Console console = System.console();
    try {
      return console != null && (boolean) Console.class.getMethod("isTerminal").invoke(console);
    } catch (ReflectiveOperationException e) {
      return true;
    }
  }

  String bold(String text) {
    return hasColour ? "\033[1m" + text + "\033[0m" : text;
  }

  String red(String text) {
    return hasColour ? "\033[31m" + text + "\033[0m" : text;
  }
}
