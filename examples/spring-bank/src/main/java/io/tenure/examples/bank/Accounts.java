package io.tenure.examples.bank;

import io.tenure.spring.WithLock;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

@Service
class Accounts {
  private final AccountRepository repository;

  Accounts(AccountRepository repository) {
    this.repository = repository;
  }

  @WithLock(name = "accounts/#{#id}", waitFor = "2m", fenced = true)
  @Transactional
  public void debit(long id, int amount) {
    repository.findById(id).orElseThrow().debit(amount);
  }
}
