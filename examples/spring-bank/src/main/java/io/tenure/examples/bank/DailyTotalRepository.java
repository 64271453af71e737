package io.tenure.examples.bank;

import org.springframework.data.jpa.repository.JpaRepository;

interface DailyTotalRepository extends JpaRepository<DailyTotal, Long> {}
