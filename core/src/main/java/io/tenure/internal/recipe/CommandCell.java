package io.tenure.internal.recipe;

import java.util.function.UnaryOperator;

/** The leader's side of a job's {@link JobCommands} during one term, in the job's thread. */
final class CommandCell {
  private final ScheduleCell cell;
  private JobCommands commands = JobCommands.NONE;

  CommandCell(ScheduleCell cell) {
    this.cell = cell;
  }

  /** Returns the commands as they were last read or written. */
  JobCommands known() {
    return commands;
  }

  /** Content that Tenure did not write contains no command, so the leader never changes it. */
  void read() {
    commands = cell.read().flatMap(JobCommands::decode).orElse(JobCommands.NONE);
  }

  /** Returns false, and reads the cell again, if an operator has changed it in the meantime. */
  boolean write(JobCommands next) {
    if (!next.equals(commands) && !cell.write(next)) {
      read();
      return false;
    }
    commands = next;
    return true;
  }

  /** Applies a change on top of whatever operators write in the meantime. */
  void update(UnaryOperator<JobCommands> change) {
    boolean isWritten = false;
    while (!isWritten) {
      isWritten = write(change.apply(commands));
    }
  }
}
