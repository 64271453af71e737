/**
 * A backend for any store that offers compare-and-swap. Implement {@link io.tenure.cas.CasDriver}
 * for the store, and pass the driver to {@link io.tenure.cas.CasBackend}.
 */
@NullMarked
package io.tenure.cas;

import org.jspecify.annotations.NullMarked;
