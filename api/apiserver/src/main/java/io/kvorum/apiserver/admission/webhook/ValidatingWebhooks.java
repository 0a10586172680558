package io.kvorum.apiserver.admission.webhook;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.apiserver.admission.dynamic.RequestMatcher;
import io.kvorum.apiserver.admission.dynamic.RequestVersions;
import io.kvorum.apiserver.admission.request.AdmissionPlugin;
import io.kvorum.apiserver.admission.request.AdmissionRequest;
import io.kvorum.kinds.Kinds;
import io.kvorum.model.task.Threads;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Calls validating webhooks in parallel. Thread-safe. */
final class ValidatingWebhooks implements AdmissionPlugin {
    private static final String FAILED_OPEN = "failed-open.validating.webhook.admission.k8s.io/round_0_index_";

    private final MatchingWebhooks concerned;
    private final WebhookInvoker consultation;

    ValidatingWebhooks(MatchingWebhooks concerned, WebhookInvoker consultation) {
        this.concerned = concerned;
        this.consultation = consultation;
    }

    @Override
    public String name() {
        return "ValidatingAdmissionWebhook";
    }

    @Override
    public boolean callsWebhooks() {
        return true;
    }

    @Override
    public void check(AdmissionRequest request) {
        List<Webhook> webhooks = concerned.by(request);
        if (webhooks.isEmpty()) {
            return;
        }
        Kinds kinds = concerned.kinds();
        RequestVersions versions = new RequestVersions(request, kinds);
        RequestMatcher matcher = concerned.matcher(request, kinds);
        List<Callable<WebhookResult>> questions = new ArrayList<>();
        for (Webhook webhook : webhooks) {
            Optional<ResourceType> type = matcher.find(webhook.criteria());
            if (type.isPresent()) {
                AdmissionRequest seen = versions.seenAs(type.get());
                String failedOpen = FAILED_OPEN + questions.size();
                questions.add(() -> consultation.ask(webhook, request, seen, false, failedOpen));
            }
        }
        outcomes(questions).forEach(outcome -> outcome.conclude(request.context()));
    }

    private static List<WebhookResult> outcomes(List<Callable<WebhookResult>> questions) {
        try {
            if (questions.size() <= 1) {
                return questions.isEmpty()
                        ? List.of()
                        : List.of(questions.getFirst().call());
            }
            List<WebhookResult> outcomes = new ArrayList<>();
            try (ExecutorService threads = Executors.newThreadPerTaskExecutor(Threads.virtual("validating-webhook"))) {
                for (Future<WebhookResult> each : threads.invokeAll(questions)) {
                    outcomes.add(each.get());
                }
            }
            return outcomes;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw ApiException.timeout("request did not complete within requested timeout", 0);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e.getCause());
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new IllegalStateException("unexpected checked exception from a webhook call", e);
        }
    }
}
