package com.example

import io.tenure.FencingToken
import io.tenure.Lease
import io.tenure.spring.LeaderScheduled
import io.tenure.spring.WithLock
import kotlinx.coroutines.currentCoroutineContext
import kotlinx.coroutines.reactor.ReactorContext
import org.springframework.stereotype.Service

fun interface Storage {
    suspend fun upload(name: String, token: FencingToken)
}

@Service
class Exports(private val storage: Storage) {
    @LeaderScheduled(name = "summary", fixedDelay = "1h", timeLimit = "10m", drainWithin = "20s")
    suspend fun summarize(lease: Lease) = storage.upload("summary", lease.token())

    @WithLock(name = ["exports/#{#name}"])
    suspend fun export(name: String) = storage.upload(name, currentLease().token())
}

suspend fun currentLease(): Lease = currentCoroutineContext()[ReactorContext]!!.context.get(Lease::class.java)
