package io.tenure.cli;

/** The help text. */
final class Usage {
  static final String TEXT =
      """
      Shows and changes what Tenure's clients have in a store.

        tenure status [--watch]           all jobs, elections and locks, once or live
        tenure job run NAME               start an extra run of a job
        tenure job pause NAME             stop its scheduled runs, until: tenure job resume NAME
        tenure job reset NAME             forget which due times are done; one may then repeat
        tenure job remove NAME            delete the record of a retired job
        tenure list                       the locks and elections that are in use
        tenure show NAME                  who holds it, and who waits
        tenure revoke NAME --token N      ask a client to give it up, and wait until it has
        tenure generation show            the upper part of every fencing token
        tenure generation raise [--to N]  raise it, after the store has lost data
        tenure exec NAME -- PROGRAM ...   run a program while holding a lock
        tenure sidecar DIR                release the locks of local processes when they crash
        tenure completion                 for Bash and Zsh: source <(tenure completion)
        tenure help                       show this; tenure --version shows the version

      "java -jar tenure.jar" does the same as "tenure". A job's NAME is as status prints it. Any
      other NAME is lock/accounts or election/reports, as list prints it; without a kind it is a lock.

        --store URI         etcd://host:2379,host:2379
                            consul://host:8500,host:8500
                            kubernetes://127.0.0.1:8001/namespace, beside "kubectl proxy";
                            kubernetes: in a pod
                            postgresql://host:5432/database
                            zookeeper://host:2181,host:2181/chroot, with ?tick=2s at the end if
                            the servers' tickTime is not 3 s
                            or TENURE_STORE in the environment, where PostgreSQL's address
                            may contain the password
        --namespace NAME    the clients' namespace, or TENURE_NAMESPACE; without one, "default".
                            generation raise needs one
        --root PATH         the clients' root, if they set one; on etcd with the backend's
                            namespace in front of it: team-a/tenure. On PostgreSQL, the schema
                            On Kubernetes, the name of the store's Lease
        --json              print JSON; not for exec

      job run:
        --wait TIME         wait for the outcome; the exit code is 0 only if the run succeeded

      revoke:
        --token N           the token of the client's entry, as show prints it
        --force             delete the entry without asking the client. Two clients may then hold
                            the lock for a while; the command says how long

      generation raise: after the store was restored from a backup, has lost its data, or was
      replaced. Tokens are then greater than all from before. Stop all clients of the namespace
      before the restore, and start them afterwards: a session keeps the generation that it was
      opened with.
        --to N              raise it to at least N, 0 to 255; doing it again changes nothing.
                            A restored store may hold an older generation than was used since:
                            give one more than the highest that was ever used. Without --to it
                            is raised by one

      exec: the program finds the token in TENURE_FENCING_TOKEN. If the lock is lost, the program
      and everything that it has started is stopped first. If the command gets SIGTERM, so do
      they, and it holds the lock until they have ended.
        --wait TIME         give up if the lock is not free in time: 500ms, 10s, 1h30m
        --kill-after TIME   kill them if they have not ended in this time after SIGTERM
        --ttl TIME          how long the lock blocks others after a crash of this machine

      sidecar: watches DIR, the crash directory of an application on this machine, until it gets
      SIGTERM. When the application's process dies, the sidecar removes its entries from the
      store, so that failover does not wait for the TTL. The sidecar must have the same user id,
      store and namespace as the application. It does not release the locks of exec, because the
      program of exec can outlive the command.

      What a store asks for:
        --user NAME             the user of etcd or PostgreSQL, or ZooKeeper's with the digest
                                scheme; the password is in --password-file, or in
                                TENURE_PASSWORD in the environment
        --password-file FILE    the password
        --token-file FILE       Consul's token; or in TENURE_TOKEN in the environment
                                A Kubernetes API server takes one, too
        --tls                   speak TLS
        --trust FILE            the authorities to trust, PEM; those of the JVM otherwise
        --certificate FILE      what to show of ourselves, PEM
        --key FILE              its private key, PEM, not encrypted; may be the same file
        --help                  show this

      Exit code: 0 done, or nothing to do; 1 not done; 2 the options make no sense; 3 the answer
      was lost: look before you repeat it. exec returns the program's exit code.
      """;

  private Usage() {}
}
