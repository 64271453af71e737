/// Implements a state that lives in a leader, or in the owners of shards, and that serves the calls
/// of all replicas.
///
/// ```
/// UndividedService --> Succession: lets a handover wait for the successor's forwards
///                  --> ServiceSteps: a further task of the latch, whose steps are calls
/// DividedService   --> ShardedTask: gets the terms of this replica's shards
/// RoutedService, which both extend
///   --> a TermState for each shard: opens the state in each term, and admits calls to it
///   --> FormerDivision: fences another number of shards before an opening
///   --> OwnEntry: publishes the address, and what this replica serves
///   --> Directions: follows who serves, with a Reach for each such term
///   --> WaitingCalls: lets calls wait for news
///   --> Departure: closes the service
/// ```
///
/// A replica *serves* from the end of its opening until it announces that its term ends. Safety and
/// routing are separate. Only a replica's own lease admits a call, so a late view of the election
/// can send a call the long way, but never lets it run in the wrong replica.
///
/// This package is internal to Tenure and may change with every release.
@NullMarked
package io.tenure.internal.recipe.service;

import org.jspecify.annotations.NullMarked;
