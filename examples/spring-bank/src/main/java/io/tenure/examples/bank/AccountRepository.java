package io.tenure.examples.bank;

import org.springframework.data.jpa.repository.JpaRepository;
import org.springframework.data.jpa.repository.Query;

interface AccountRepository extends JpaRepository<Account, Long> {
  @Query("SELECT coalesce(sum(balance), 0) FROM Account")
  long total();
}
