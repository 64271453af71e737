package io.tenure.paths;

import com.sun.jdi.Bootstrap;
import com.sun.jdi.Method;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.connect.Connector;
import com.sun.jdi.connect.LaunchingConnector;
import com.sun.jdi.event.ClassPrepareEvent;
import com.sun.jdi.event.Event;
import com.sun.jdi.event.EventSet;
import com.sun.jdi.event.MethodEntryEvent;
import com.sun.jdi.event.VMDisconnectEvent;
import com.sun.jdi.request.ClassPrepareRequest;
import com.sun.jdi.request.EventRequest;
import com.sun.jdi.request.MethodEntryRequest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The source files of the core that one call passes through, with accessors and values. Recorded
 * through the debugger interface of another JVM, which runs {@link LockSteps}.
 */
record CallPath(String step, List<String> files) {

  /** What a reader need not follow: settings, values, and helpers without state. */
  private static final Set<String> VALUES =
      Set.of(
          "execution.ClientConfig", "execution.Identity", "execution.Names", "concurrent.Stages");

  /** Records the path of each step. */
  static List<CallPath> record() throws Exception {
    VirtualMachine machine = launch();
    MethodEntryRequest entries = machine.eventRequestManager().createMethodEntryRequest();
    entries.addClassFilter("io.tenure.*");
    entries.setSuspendPolicy(EventRequest.SUSPEND_EVENT_THREAD);
    ClassPrepareRequest beginning = machine.eventRequestManager().createClassPrepareRequest();
    beginning.addClassFilter(LockSteps.Recording.class.getName());
    beginning.enable();
    machine.resume();

    List<CallPath> paths = new ArrayList<>();
    while (true) {
      EventSet events = machine.eventQueue().remove();
      for (Event event : events) {
        if (event instanceof ClassPrepareEvent) {
          entries.enable();
        } else if (event instanceof MethodEntryEvent entry) {
          add(paths, entry.method());
        } else if (event instanceof VMDisconnectEvent) {
          return paths.stream().filter(path -> !path.step.equals(LockSteps.OTHER)).toList();
        }
      }
      events.resume();
    }
  }

  private static VirtualMachine launch() throws Exception {
    LaunchingConnector connector = Bootstrap.virtualMachineManager().defaultConnector();
    Map<String, Connector.Argument> arguments = connector.defaultArguments();
    arguments.get("main").setValue(LockSteps.class.getName());
    arguments.get("options").setValue("-cp \"" + System.getProperty("java.class.path") + "\"");
    return connector.launch(arguments);
  }

  private static void add(List<CallPath> paths, Method method) {
    String type = method.declaringType().name();
    if (type.equals(LockSteps.class.getName())) {
      if (!method.name().contains("main")) {
        paths.add(new CallPath(method.name(), new ArrayList<>()));
      }
    } else if (!paths.isEmpty()
        && type.matches("io\\.tenure\\.(spi\\.|internal(\\.[a-z]+)+\\.)?\\w+(\\$\\w+)*")
        && !type.contains("$$")) {
      List<String> files = paths.get(paths.size() - 1).files;
      String file = type.replaceAll("^io\\.tenure\\.(internal\\.)?|\\$.*", "");
      if (files.isEmpty() || !files.get(files.size() - 1).equals(file)) {
        files.add(file);
      }
    }
  }

  /** How often the path enters each file, coming from another one. */
  Map<String, Integer> entries() {
    Map<String, Integer> entries = new LinkedHashMap<>();
    files.forEach(file -> entries.merge(file, 1, Integer::sum));
    return entries;
  }

  /**
   * How often the path goes on in another file. The API, which only has values here, does not
   * count, and neither do the other {@link #VALUES}.
   */
  long moves() {
    List<String> followed =
        files.stream()
            .filter(file -> file.contains(".") && !file.startsWith("spi."))
            .filter(file -> !VALUES.contains(file))
            .toList();
    return IntStream.range(0, followed.size())
        .filter(i -> i == 0 || !followed.get(i).equals(followed.get(i - 1)))
        .count();
  }
}
