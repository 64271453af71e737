/// Ties the services of `WebServices` to the application's web server.
@NullMarked
package io.tenure.internal.spring.web;

import org.jspecify.annotations.NullMarked;
