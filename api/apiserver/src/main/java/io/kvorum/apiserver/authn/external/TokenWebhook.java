package io.kvorum.apiserver.authn.external;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apiserver.authn.Caller;
import io.kvorum.apiserver.authn.TokenAuthenticator;
import io.kvorum.apiserver.authn.TokenResult;
import io.kvorum.model.ExpiringCache;
import io.kvorum.model.Sha256;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Authenticates tokens by sending a TokenReview to a webhook. Responses are cached, failures are not. If the webhook hangs, only
 * requests with tokens that need it wait, and they are rejected after a timeout. Thread-safe.
 */
final class TokenWebhook implements TokenAuthenticator {
    private static final Logger log = LoggerFactory.getLogger(TokenWebhook.class);

    /**
     * Settings of the webhook.
     *
     * @param version of {@code authentication.k8s.io}: v1 or v1beta1
     * @param memory time to live of cached responses
     */
    record Settings(WebhookKubeconfig address, String version, Duration memory) {}

    private final Settings settings;
    private final InstantSource clock;
    private final ExternalWebhook calls;
    private final AtomicBoolean isFailing = new AtomicBoolean();

    /** The cached webhook responses, keyed by the token's digest so that tokens are not retained. */
    private final ExpiringCache<String, TokenResult> answers;

    TokenWebhook(Settings settings, InstantSource clock) {
        this.settings = settings;
        this.clock = clock;
        this.calls = new ExternalWebhook(settings.address());
        this.answers = new ExpiringCache<>(clock);
    }

    @Override
    public Optional<TokenResult> check(String token, List<String> audiences) {
        String key = digest(token, audiences);
        Optional<TokenResult> known = answers.find(key);
        if (known.isPresent()) {
            return known;
        }
        try {
            TokenResult answer = read(ask(token, audiences), audiences);
            answers.keep(key, answer, clock.instant().plus(settings.memory()));
            if (isFailing.compareAndSet(true, false)) {
                log.atInfo().log("the token webhook responds again");
            }
            return Optional.of(answer);
        } catch (IOException e) {
            (isFailing.compareAndSet(false, true) ? log.atWarn() : log.atDebug())
                    .addKeyValue("reason", e.getMessage())
                    .log("failed to call the token webhook");
            return Optional.of(new TokenResult.Rejected(String.valueOf(e.getMessage())));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.of(new TokenResult.Rejected("the token webhook timed out"));
        }
    }

    private static String digest(String token, List<String> audiences) {
        return Sha256.hex(token + "\n" + String.join("\n", audiences));
    }

    private JsonNode ask(String token, List<String> audiences) throws IOException, InterruptedException {
        ObjectNode review = Tree.object()
                .put("kind", "TokenReview")
                .put("apiVersion", "authentication.k8s.io/" + settings.version());
        review.putObject("metadata");
        ObjectNode spec = review.putObject("spec").put("token", token);
        ArrayNode wanted = spec.putArray("audiences");
        audiences.forEach(wanted::add);
        return calls.post(review);
    }

    private static TokenResult read(JsonNode review, List<String> audiences) {
        JsonNode status = Tree.at(review, "status");
        JsonNode user = Tree.at(status, "user");
        if (!Tree.flag(status, "authenticated") || Tree.text(user, "username").isEmpty()) {
            String error = Tree.text(status, "error");
            return new TokenResult.Rejected(error.isEmpty() ? "the token webhook rejected the token" : error);
        }
        Map<String, List<String>> extra = new TreeMap<>();
        Tree.at(user, "extra").properties().forEach(each -> extra.put(each.getKey(), Tree.texts(each.getValue())));
        List<String> named = Tree.texts(status, "audiences");
        List<String> granted = named.stream().filter(audiences::contains).toList();
        return granted.isEmpty() && !named.isEmpty()
                ? new TokenResult.Rejected("the token is for %s, not for %s".formatted(named, audiences))
                : new TokenResult.Known(
                        new Caller(
                                Tree.text(user, "username"), Tree.text(user, "uid"), Tree.texts(user, "groups"), extra),
                        granted);
    }

    @Override
    public void close() {
        calls.close();
    }
}
