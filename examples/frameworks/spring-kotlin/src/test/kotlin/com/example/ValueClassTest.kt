package com.example

import io.tenure.CoordinationClient
import io.tenure.spring.CurrentLease
import io.tenure.spring.WithLock
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.Test
import org.springframework.beans.factory.getBean
import org.springframework.stereotype.Service

class ValueClassTest {
    @JvmInline
    value class Id(val value: Long)

    @JvmInline
    private value class PlainId(val value: Long) {
        override fun toString() = value.toString()
    }

    @Service
    class Accounts {
        @WithLock(name = ["a/#{#id}"], waitFor = "1m")
        fun one(id: Id): String = CurrentLease.get().name()

        @WithLock(name = ["a/#{#id}"], waitFor = "1m")
        fun nullable(id: Id?): String = CurrentLease.get().name()

        @WithLock(name = ["a/#{#ids}"], waitFor = "1m")
        fun all(ids: List<Any>) {}
    }

    @Test
    fun aBoxedValueIsReportedOnceAndKeepsItsLock() = application(Accounts::class.java).test { context ->
        val accounts = context.getBean<Accounts>()

        assertThat(accounts.nullable(Id(7))).isEqualTo("a/Id(value=7)")
        accounts.all(listOf(Id(7), Id(8)))

        assertThat(context.getBean<CoordinationClient>().health().problems()).hasSize(2).allMatch { "value class" in it }
    }

    @Test
    fun theTextOfTheValueItselfIsNotReported() = application(Accounts::class.java).test { context ->
        val accounts = context.getBean<Accounts>()

        assertThat(accounts.one(Id(7))).isEqualTo("a/7")
        accounts.all(listOf(PlainId(7), 8u))

        assertThat(context.getBean<CoordinationClient>().health().problems()).isEmpty()
    }
}
