package io.tenure.internal.recipe.job;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tenure.Versioned;
import io.tenure.internal.execution.Names;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The names of all jobs in a namespace. The index is needed because a store lists only the
 * elections that currently have candidates.
 */
record JobIndex(SortedSet<String> names) {
  static final String KEY = "tenure:jobs";
  static final JobIndex NONE = new JobIndex(Collections.emptySortedSet());

  private static final String FORMAT = "tenure-jobs/1";

  JobIndex with(Collection<String> added) {
    SortedSet<String> all = new TreeSet<>(names);
    all.addAll(added);
    return new JobIndex(all);
  }

  JobIndex without(String name) {
    SortedSet<String> rest = new TreeSet<>(names);
    rest.remove(name);
    return new JobIndex(rest);
  }

  byte[] encode() {
    return Stream.concat(
            Stream.of(FORMAT), names.stream().map(name -> Names.segment(name, "a job's name")))
        .collect(Collectors.joining("\n"))
        .getBytes(UTF_8);
  }

  /** Returns empty if the cell is foreign. */
  static Optional<JobIndex> decode(Versioned stored) {
    List<String> lines = stored.text().lines().toList();
    return lines.isEmpty() || !lines.get(0).equals(FORMAT)
        ? Optional.empty()
        : Optional.of(
            NONE.with(lines.stream().skip(1).flatMap(line -> Names.name(line).stream()).toList()));
  }
}
