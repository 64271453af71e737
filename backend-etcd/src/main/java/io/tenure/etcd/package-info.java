/// etcd as a store, reached through the gRPC stubs that come with jetcd.
///
/// [io.tenure.etcd.EtcdBackend] is the public API. It opens a channel of its own, or borrows that
/// of the application's jetcd client. Requests bypass jetcd's API, since they need a deadline, must
/// be sent only once, and must be matched to their answers.
///
/// For maintainers:
///
/// ```
///   Store --> Queues, QueueWatch, Cells: what needs no session
///     +-----> EtcdSession --> Entries --> TransactionGroups
///                 +-----> EntryWatches --> Watches
///   all of them --> Requests --> ErrorMapper: done, not done or unknown
/// ```
///
/// - A session is a lease, and an entry is a key with that lease (`Keys`). The key's create
///   revision is both the entry's position in the queue and its fencing token.
/// - One transaction creates an entry and reads its queue. A key without a lease is not an entry,
///   but not every answer includes the leases (`Owners`).
/// - A request that has timed out may be applied after later requests, so a withdrawal leaves a
///   marker key that blocks a late enqueue.
/// - An answered renewal does not prove that the lease still exists (`Proof`).
/// - After etcd has elected a leader, a session moves its keys to a new lease, which the former
///   leader cannot revoke (`Heartbeats`, `Move`).
@NullMarked
package io.tenure.etcd;

import org.jspecify.annotations.NullMarked;
