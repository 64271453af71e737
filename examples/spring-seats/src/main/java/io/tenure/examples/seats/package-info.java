/// A box office that keeps the seats of each event in the memory of one replica. Begin with
/// `BookingController`.
@NullMarked
package io.tenure.examples.seats;

import org.jspecify.annotations.NullMarked;
