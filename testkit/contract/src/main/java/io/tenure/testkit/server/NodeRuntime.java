package io.tenure.testkit.server;

import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A process, container or external server that runs a node. Every method returns when its effect is
 * complete.
 */
interface NodeRuntime {
  /** Starts the node on its current data; does not wait until it serves. */
  void start();

  /**
   * Makes the next start use another version of the store's program.
   *
   * @return where that program comes from
   */
  String changeVersion(String version);

  /** Stops the node in good order, and waits for that. */
  void stop();

  /** Kills the node. */
  void kill();

  /** Pauses the node: its connections stay open, but it answers nothing. */
  void pause();

  void resume();

  boolean isRunning();

  /** The node's process, if it runs on this machine. */
  OptionalLong pid();

  /** The node's log file, if it is readable. */
  Optional<Path> log();

  /** The node's output. */
  String output();

  /** Kills the node and deletes its data. */
  void discard();
}
