package io.tenure.cli;

/** The help text. */
final class Usage {
  static final String TEXT =
      """
      Inspects and controls the locks, elections and jobs that Tenure keeps in a store.

        tenure status [--watch]           show all jobs, elections and locks, once or continuously
        tenure job run NAME               start an extra run of a job
        tenure job pause NAME             stop a job's scheduled runs
        tenure job resume NAME            resume a paused job
        tenure job cancel NAME            end the current run without a retry, and any requested run
        tenure job reset NAME             forget which runs are done; a run may then repeat
        tenure job remove NAME            delete the record of a retired job
        tenure list                       list the locks and elections that are in use
        tenure show NAME                  show who holds a lock or leads, and who is waiting
        tenure revoke NAME --token N      ask a client to give up its place, and wait until it has
        tenure generation show            show the generation (the high bits of each token)
        tenure generation raise [--to N]  raise the generation after the store has lost data
        tenure exec NAME -- PROGRAM ...   run a program while holding a lock
        tenure sidecar DIR                release the locks of local processes when they crash
        tenure completion                 set up Bash or Zsh: source <(tenure completion)
        tenure help                       show this help; tenure --version shows the version

      "java -jar tenure.jar" does the same as "tenure". For a job, NAME is the name that "status"
      prints. Otherwise NAME has a prefix, as "list" prints it: lock/accounts or election/reports.
      A NAME without a prefix means a lock.

      Common options:
        --store URI         the store's address, in one of these forms:
                              etcd://host:2379,host:2379
                              consul://host:8500,host:8500
                              kubernetes://127.0.0.1:8001/namespace (through "kubectl proxy")
                              kubernetes: (inside a pod)
                              mysql://host:3306/database, or mariadb://host:3306/database
                              postgresql://host:5432/database
                              redis://host:6379, or rediss://host:6379 with TLS
                              sqlite:path/to/tenure.db
                              zookeeper://host:2181,host:2181/chroot
                            For ZooKeeper, append the servers' tickTime if it is not 3 s, as in
                            ?tick=2s. The default is the environment variable TENURE_STORE, in
                            which the address of a database or Redis may contain the password.
                            For MySQL and MariaDB, set TENURE_CLASSPATH to the JDBC driver's jar.
        --namespace NAME    the clients' namespace. The default is TENURE_NAMESPACE, or else
                            "default". "generation raise" requires an explicit namespace.
        --root PATH         the clients' root path, if they set one. On etcd, put the backend's
                            namespace in front, as in team-a/tenure. On PostgreSQL the root is the
                            schema, and on Kubernetes it is the name of the store's Lease.
        --json              print JSON (not available for exec)
        --help              show this help

      Options of "job run":
        --wait TIME         wait for the outcome; the exit code is 0 only if the run succeeded

      Options of "job cancel":
        --due TIME          cancel only the run for this due time, as "status --json" prints it

      Options of "revoke":
        --token N           the token of the client's entry, as "show" prints it
        --force             delete the entry without asking the client. Two clients may then hold
                            the lock for a while; the output says for how long.

      Run "generation raise" after the store was restored from a backup, has lost its data, or was
      replaced. New tokens are then greater than all earlier tokens. Stop all clients of the
      namespace before the restore, and start them after raising the generation, because a session
      keeps the generation that it was opened with.
        --to N              raise the generation to at least N (0 to 255) instead of by one.
                            Repeating this changes nothing. A restored store may hold an outdated
                            generation, so give one more than the highest that was ever used.

      "exec" passes the fencing token to the program in TENURE_FENCING_TOKEN. If the lock is being
      lost, it first stops the program and all its child processes. If "exec" gets SIGTERM, it
      forwards the signal to those processes and holds the lock until they have ended.
        --wait TIME         give up if the lock is not free within this time: 500ms, 10s, 1h30m
        --kill-after TIME   kill the processes that are still running this long after SIGTERM
        --ttl TIME          how long the lock stays blocked after a crash of this machine

      "sidecar" watches DIR, the crash directory of an application on this machine, until it gets
      SIGTERM. When the application's process dies, the sidecar removes that process's entries from
      the store, so that failover does not wait for the TTL. The sidecar must have the same user id,
      store and namespace as the application. It does not release locks held by "exec", because the
      program that "exec" runs can outlive the CLI.

      Authentication and TLS:
        --user NAME             the user for etcd, a database, Redis or ZooKeeper (digest scheme)
        --password-file FILE    a file with the user's password; or set TENURE_PASSWORD
        --token-file FILE       a file with the token for Consul or a Kubernetes API server; or
                                set TENURE_TOKEN
        --tls                   connect with TLS
        --trust FILE            the trusted CA certificates (PEM); by default those of the JVM
        --certificate FILE      the client certificate (PEM)
        --key FILE              the client's unencrypted private key (PEM); may be the same file

      Exit codes:
        0  the command succeeded, or there was nothing to do
        1  the command was not carried out
        2  the arguments are invalid
        3  the store's answer was lost, so check the state before you repeat the command
      "exec" returns the program's exit code.
      """;

  private Usage() {}
}
