package io.tenure.fencing;

import java.util.Objects;
import javax.sql.DataSource;

/**
 * Stores the high-water marks of a {@link FencingVerifier}, so that the marks outlive the process
 * or are shared by several receivers. Implementations must be thread-safe.
 */
@FunctionalInterface
public interface ClaimMarks {
  /**
   * Raises the mark for the claim's name, or refuses the claim. An implementation may block and do
   * I/O, and must apply its own timeout.
   *
   * @param claim a valid claim for the expected name
   * @return {@link Admission#APPLY} if the request may be executed
   * @throws StaleTokenException if the name has seen a newer token
   * @throws Exception if the marks are not available; the request is refused with {@link
   *     ClaimRefusedException.Reason#UNCHECKED}
   */
  Admission admit(FencingClaim claim) throws Exception;

  /**
   * Returns marks that are stored in a database. Each mark is raised in a separate transaction
   * before the request is executed, and stays raised if the request fails. Serialization failures
   * (SQLState class 40) are retried a few times.
   *
   * @param guard the guard, whose table must already exist
   * @param dataSource provides a connection for each claim
   * @return the marks
   */
  static ClaimMarks inDatabase(JdbcFencingGuard guard, DataSource dataSource) {
    Objects.requireNonNull(guard, "guard");
    Objects.requireNonNull(dataSource, "dataSource");
    return new JdbcClaimMarks(guard, dataSource);
  }
}
