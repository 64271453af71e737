package io.tenure.examples.seats;

/// The answer to an [Order].
///
/// @param repeated whether an earlier request with the same key has booked the seat
record Ticket(long event, int seat, boolean repeated) {}
