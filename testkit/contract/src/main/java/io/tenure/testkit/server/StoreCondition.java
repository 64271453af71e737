package io.tenure.testkit.server;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Disables the tests of stores that the run excludes. It also disables the Kubernetes tests if the
 * API server is missing and the run may not build it. See {@link NeedsStore}.
 */
final class StoreCondition implements ExecutionCondition {
  @Override
  public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
    List<String> needed =
        context
            .getElement()
            .map(element -> element.getAnnotation(NeedsStore.class))
            .map(annotation -> List.of(annotation.value()))
            .orElse(List.of());
    Optional<String> leftOut =
        needed.stream().filter(store -> !Stores.isSelected(store)).findFirst();
    if (leftOut.isPresent()) {
      return ConditionEvaluationResult.disabled(leftOut.get() + " was left out on purpose");
    }
    if (needed.contains(KubernetesServer.ID) && !KubernetesProgram.isAvailable()) {
      Stores.notTested(KubernetesServer.TITLE);
      return ConditionEvaluationResult.disabled(
          "kube-apiserver is not on the PATH, and only -Pfull builds it");
    }
    return ConditionEvaluationResult.enabled("no store was left out");
  }
}
