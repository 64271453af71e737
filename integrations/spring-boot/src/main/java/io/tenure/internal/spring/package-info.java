/**
 * Implements the Spring Boot starter. Nothing in or below this package is API.
 *
 * <p>{@code io.tenure.spring} declares the beans, and the packages {@code job}, {@code lock} and
 * {@code store} do their work. Those three do not use each other. This package holds what they
 * share.
 */
@NullMarked
package io.tenure.internal.spring;

import org.jspecify.annotations.NullMarked;
