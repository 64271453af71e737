package io.tenure.cli;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes the script that completes commands and options in Bash and Zsh. */
final class Completion {
  @SuppressWarnings("InlineFormatString") // The script is easier to read apart from its arguments.
  private static final String TEMPLATE =
      """
      if [ -n "${ZSH_VERSION-}" ]; then
        autoload -U +X bashcompinit && bashcompinit
      fi
      _tenure() {
        local words=
        if [ "$COMP_CWORD" -eq 1 ]; then
          words="%s completion help"
        else
          case "$COMP_CWORD ${COMP_WORDS[1]} ${COMP_WORDS[2]}" in
      %s
          esac
        fi
        COMPREPLY=($(compgen -W "$words" -- "${COMP_WORDS[COMP_CWORD]}"))
      }
      complete -o default -F _tenure tenure
      """;

  private Completion() {}

  static String script() {
    Map<String, List<String>> subcommands = new LinkedHashMap<>();
    List<String> optionCases = new ArrayList<>();
    for (Action action : Action.values()) {
      List<String> words = List.of(action.toString().split(" "));
      subcommands
          .computeIfAbsent(words.get(0), first -> new ArrayList<>())
          .addAll(words.subList(1, words.size()));
      Set<String> options = new TreeSet<>(action.options());
      options.addAll(StoreOptions.NAMES);
      optionCases.add(oneCase("*[0-9]\" " + action + "\"*", options));
    }
    Stream<String> subcommandCases =
        subcommands.entrySet().stream()
            .filter(command -> !command.getValue().isEmpty())
            .map(command -> oneCase("\"2 " + command.getKey() + " \"*", command.getValue()));
    return TEMPLATE.formatted(
        String.join(" ", subcommands.keySet()),
        Stream.concat(subcommandCases, optionCases.stream()).collect(Collectors.joining("\n")));
  }

  private static String oneCase(String pattern, Collection<String> words) {
    return "      " + pattern + ") words=\"" + String.join(" ", words) + "\" ;;";
  }
}
