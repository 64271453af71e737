/** The way to the API server, for the leader's endpoint and the backend. Not for users. */
@NullMarked
package io.tenure.internal.kubernetes;

import org.jspecify.annotations.NullMarked;
