package io.tenure.internal.recipe;

import java.util.function.UnaryOperator;

/**
 * Reads and updates a job's {@link JobCommands} for the leader during one term. Only the job's
 * thread uses this class.
 */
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

  /**
   * Reads the commands. Content that Tenure did not write counts as no command, so the leader never
   * changes it.
   */
  void read() {
    commands = cell.read().flatMap(JobCommands::decode).orElse(JobCommands.NONE);
  }

  /**
   * Writes the commands. If an operator has changed the cell in the meantime, this method reads it
   * again and returns false.
   */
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
