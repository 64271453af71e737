package io.tenure.examples.seats;

/// A seat that has been sold.
record Booking(String customer, Order order, int seat) {}
