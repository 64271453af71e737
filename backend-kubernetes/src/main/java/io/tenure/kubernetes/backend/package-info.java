/**
 * The Kubernetes backend, for clusters in which applications cannot reach etcd. It needs only the
 * API server and objects of the kind {@code Lease}, which every cluster has.
 *
 * <p>{@link io.tenure.kubernetes.backend.KubernetesBackend} is all that users need.
 *
 * <p>For maintainers:
 *
 * <pre>
 *   Store, KubernetesSession --&gt; Writer --&gt; Transaction: one JSON Patch
 *     |                            +-----&gt; Turns: which client writes next
 *     +-----&gt; EntryWatch, QueueWatch --&gt; WatchStream --&gt; SnapshotCache
 *     +-----&gt; Expiry --&gt; SessionLease
 *   all of them --&gt; ApiServer --&gt; ErrorMapper: done, not done or unknown
 * </pre>
 *
 * <p>A store is one object, because the API server has no transactions across objects. Acquiring
 * several locks in one step needs a transaction, and so does a write that a lock guards. {@code
 * Annotations} describes the object's content.
 */
@NullMarked
package io.tenure.kubernetes.backend;

import org.jspecify.annotations.NullMarked;
