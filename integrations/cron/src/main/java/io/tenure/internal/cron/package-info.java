/** What the starter for Spring Boot shares with the parser of cron expressions. It is no API. */
@NullMarked
package io.tenure.internal.cron;

import org.jspecify.annotations.NullMarked;
