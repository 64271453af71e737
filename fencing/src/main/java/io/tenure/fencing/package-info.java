/**
 * Guards that check fencing tokens at the resource and refuse late writes of former holders.
 *
 * <p>A lease alone cannot stop a late write. A process may be paused, or a packet delayed, between
 * the last check of the lease and the write. At that point only the resource itself can know that
 * there is a newer holder. A guard keeps the greatest {@link io.tenure.FencingToken} that a
 * resource has seen, its <em>high-water mark</em>, and refuses every smaller token.
 *
 * <h2>Why checking the owner is not enough</h2>
 *
 * <p>Process A leads with token 1 and sends the write W1, which is delayed. A loses leadership and
 * is elected again, now with token 2, and its write W2 is applied. Then W1 arrives. A is the
 * leader, so a check of the owner would let W1 overwrite W2. A token identifies one term of
 * leadership rather than a process, so W1 still has token 1 and is refused.
 *
 * <h2>Seal before read</h2>
 *
 * <p>A new holder that reads, computes and then writes must raise the mark <em>before</em> it
 * reads. This step is called <em>sealing</em>. If the resource first sees token 2 with the write, a
 * delayed write with token 1 may still be applied after the read. The new holder then overwrites
 * that write with a result that does not include it. The update is lost, although no stale token
 * was accepted.
 *
 * <h2>Applying a write at most once</h2>
 *
 * <p>Equal tokens are admitted, because one holder writes many times. A token alone therefore does
 * not distinguish a retry from a second write. Let the sender number its writes under each token,
 * and pass that sequence number to the guard's {@code admitOnce}. A retried or duplicated write is
 * then applied at most once.
 *
 * <h2>Requests to other services</h2>
 *
 * <p>A holder sends its {@link io.tenure.fencing.FencingClaim} with each request, and the receiver
 * checks it with a {@link io.tenure.fencing.FencingVerifier}.
 *
 * <h2>What cannot be guarded</h2>
 *
 * <p>A guard cannot protect a resource that is unable to check and write in one step, and it cannot
 * stop writes that bypass it.
 *
 * <p>All tokens for one resource must come from one lock or election in one store. After that store
 * was restored from a backup or replaced, raise the {@linkplain
 * io.tenure.Operator#raiseGeneration() generation} of its tokens. Otherwise the existing marks
 * refuse the new holders.
 */
@NullMarked
package io.tenure.fencing;

import org.jspecify.annotations.NullMarked;
