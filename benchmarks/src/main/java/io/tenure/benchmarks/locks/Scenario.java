package io.tenure.benchmarks.locks;

/** The workloads, which differ in their number of clients, threads and lock names. */
enum Scenario {
  ONE_THREAD("1 thread, 1 name", 1, 1, false),
  MANY_NAMES("32 threads, 32 names", 1, 32, false),
  MANY_CLIENTS("16 clients, 1 name", 16, 1, true),
  ONE_CLIENT("16 threads of 1 client, 1 name", 1, 16, true);

  final String title;
  final int clients;
  final int threadsPerClient;

  /**
   * Whether all threads use the same lock name. The baseline, a plain create and delete, cannot
   * wait for a holder, so in that case the benchmark makes its threads take turns.
   */
  final boolean contended;

  Scenario(String title, int clients, int threadsPerClient, boolean contended) {
    this.title = title;
    this.clients = clients;
    this.threadsPerClient = threadsPerClient;
    this.contended = contended;
  }

  String nameFor(int thread) {
    return contended ? "contended" : "name-" + thread;
  }
}
