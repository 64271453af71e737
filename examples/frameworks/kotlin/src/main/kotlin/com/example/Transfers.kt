package com.example

import io.tenure.CoordinationClient
import io.tenure.DistributedLock
import io.tenure.Lease
import io.tenure.etcd.EtcdBackend
import kotlinx.coroutines.CompletableDeferred
import kotlinx.coroutines.NonCancellable
import kotlinx.coroutines.awaitCancellation
import kotlinx.coroutines.cancelAndJoin
import kotlinx.coroutines.coroutineScope
import kotlinx.coroutines.delay
import kotlinx.coroutines.future.await
import kotlinx.coroutines.future.future
import kotlinx.coroutines.launch
import kotlinx.coroutines.runBlocking
import kotlinx.coroutines.withContext
import kotlinx.coroutines.withTimeoutOrNull

/** Runs work under the lock. Cancellation reaches the work, and the lease outlasts its clean-up. */
suspend fun <T> DistributedLock.holding(work: suspend (Lease) -> T): T = coroutineScope {
    withLeaseAsync { lease -> future { work(lease) } }.await()
}

/** Cancels one caller while it waits and another while it works. Neither leaves the lock held. */
fun main() = runBlocking {
    CoordinationClient.create(EtcdBackend.connect(System.getenv("ETCD_URL"))).use { client ->
        val account = client.lock("accounts/42")
        val working = CompletableDeferred<Unit>()
        val holder = launch {
            account.holding { lease ->
                try {
                    working.complete(Unit)
                    awaitCancellation()
                } finally {
                    withContext(NonCancellable) { delay(100) }
                    println("held during the clean-up: ${lease.isHeld}")
                }
            }
        }
        working.await()
        println("the impatient caller got ${withTimeoutOrNull(100) { account.holding { it.token() } }}")
        holder.cancelAndJoin()
        println("the next caller got token ${account.holding { it.token() }}")
    }
}
