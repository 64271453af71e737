/**
 * The Kubernetes backend, for clusters whose etcd applications cannot reach: it needs the API
 * server and objects of the kind {@code Lease}, which every cluster has.
 *
 * <p>{@link io.tenure.kubernetes.backend.KubernetesBackend} is all that users need.
 *
 * <p>For maintainers:
 *
 * <pre>
 *   Store, KubernetesSession --&gt; Writer --&gt; Transaction: one JSON Patch
 *     +-----&gt; EntryWatch, QueueWatch --&gt; WatchStream --&gt; SnapshotCache
 *     +-----&gt; Expiry --&gt; SessionLease
 *   all of them --&gt; ApiServer --&gt; ErrorMapper: done, not done or unknown
 * </pre>
 *
 * <p>A store is one object, since the API server has no transaction over two: several locks in one
 * step, and a write that a lock guards, need one. {@code Annotations} has its content.
 */
@NullMarked
package io.tenure.kubernetes.backend;

import org.jspecify.annotations.NullMarked;
