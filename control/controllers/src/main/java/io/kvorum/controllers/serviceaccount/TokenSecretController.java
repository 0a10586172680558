package io.kvorum.controllers.serviceaccount;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.ServiceAccountBuilder;
import io.fabric8.kubernetes.api.model.authentication.TokenRequest;
import io.fabric8.kubernetes.api.model.authentication.TokenRequestBuilder;
import io.kvorum.client.ApiResource;
import io.kvorum.client.MetadataWatch;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.ObjectMetadata;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.informer.InformerScope;
import io.kvorum.client.reconcile.Result;
import io.kvorum.controllers.ControllerContext;
import io.kvorum.controllers.KeyedController;
import io.kvorum.controllers.OptionalFields;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Fills Secrets of type {@code kubernetes.io/service-account-token}, and deletes those without a ServiceAccount. The token is
 * one that the API issues, bound to the Secret, so that no controller holds the signing key. Reads ServiceAccounts and such
 * Secrets; writes the Secrets, and removes a deleted one from its ServiceAccount's list.
 */
public final class TokenSecretController extends KeyedController {
    private static final String TYPE = "kubernetes.io/service-account-token";
    private static final String NAME = "kubernetes.io/service-account.name";
    private static final String UID = "kubernetes.io/service-account.uid";
    private static final String BY_ACCOUNT = "service-account";
    /** The longest lifetime that the API allows, 136 years; deleting the Secret invalidates the token. */
    private static final long SECONDS = 1L << 32;

    private final ControllerContext context;
    private final String authorityPem;
    private final Informer<Secret> secrets;
    private final MetadataWatch accounts;
    /** The ServiceAccount of each deleted Secret, by the Secret's key, until that key is reconciled. */
    private final Map<ObjectKey, ObjectKey> accountsOfDeleted = new ConcurrentHashMap<>();

    public TokenSecretController(ControllerContext context, String authorityPem) {
        super("serviceaccount-token", 1);
        this.context = context;
        this.authorityPem = authorityPem;
        this.secrets = context.informers().of(Secret.class, InformerScope.field("type", TYPE));
        secrets.addIndex(BY_ACCOUNT, TokenSecretController::accountReferences);
        secrets.onChange((before, after) -> {
            ObjectKey key = ObjectKey.of(newest(before, after));
            if (after == null && before != null) {
                accountOf(before).ifPresent(account -> accountsOfDeleted.put(key, account));
            }
            enqueue(key);
        });
        this.accounts =
                new MetadataWatch(context.api().client(), ApiResource.of(ServiceAccount.class), new AccountListener());
    }

    /** Only metadata is watched, since a cluster may have tens of thousands of ServiceAccounts and few such Secrets. */
    private final class AccountListener implements MetadataWatch.Listener {
        @Override
        public void present(ApiResource resource, ObjectMetadata account) {
            enqueueAll(secrets.byIndex(BY_ACCOUNT, account.key().toString()));
        }

        @Override
        public void gone(String uid) {
            enqueueAll(secrets.byIndex(BY_ACCOUNT, uid));
        }

        /** Checks the Secrets again, because the watch never reports a ServiceAccount that was deleted before the first list. */
        @Override
        public void listed() {
            enqueueAll(secrets.all());
        }
    }

    private void enqueueAll(List<Secret> found) {
        found.forEach(secret -> enqueue(ObjectKey.of(secret)));
    }

    @Override
    public void start() {
        super.start();
        accounts.start();
    }

    @Override
    public void close() {
        accounts.close();
        super.close();
    }

    /** The key and the UID of the Secret's ServiceAccount. */
    private static List<String> accountReferences(Secret secret) {
        return Stream.concat(
                        accountOf(secret).map(ObjectKey::toString).stream(),
                        Stream.ofNullable(OptionalFields.or(secret.getMetadata().getAnnotations())
                                .get(UID)))
                .toList();
    }

    private static Optional<ObjectKey> accountOf(Secret secret) {
        return Optional.ofNullable(
                        OptionalFields.or(secret.getMetadata().getAnnotations()).get(NAME))
                .map(name -> new ObjectKey(secret.getMetadata().getNamespace(), name));
    }

    @Override
    protected Result reconcile(ObjectKey key) {
        removeReference(key);
        Optional<Secret> found = secrets.find(key)
                .flatMap(_ -> context.api().find(Secret.class, key))
                .filter(secret ->
                        TYPE.equals(secret.getType()) && secret.getMetadata().getDeletionTimestamp() == null);
        Optional<ObjectKey> account = found.flatMap(TokenSecretController::accountOf);
        if (found.isEmpty() || account.isEmpty()) {
            return Result.done();
        }
        Secret secret = found.get();
        String uid = accountUid(secret);
        Optional<ServiceAccount> live = context.api()
                .findCurrent(ServiceAccount.class, account.get())
                .filter(present ->
                        uid.isEmpty() || uid.equals(present.getMetadata().getUid()));
        if (live.isPresent()) {
            fill(secret, live.get());
        } else {
            context.api().delete(secret, ObjectApi.Dependents.BACKGROUND);
        }
        return Result.done();
    }

    private static String accountUid(Secret secret) {
        return OptionalFields.or(secret.getMetadata().getAnnotations()).getOrDefault(UID, "");
    }

    private void removeReference(ObjectKey secret) {
        ObjectKey account = accountsOfDeleted.get(secret);
        if (account == null) {
            return;
        }
        if (secrets.find(secret).isEmpty()) {
            context.api()
                    .change(
                            ServiceAccount.class,
                            account,
                            live -> new ServiceAccountBuilder(live)
                                    .withSecrets(live.getSecrets().stream()
                                            .filter(each -> !secret.name().equals(each.getName()))
                                            .toList())
                                    .build());
        }
        accountsOfDeleted.remove(secret, account);
    }

    private void fill(Secret secret, ServiceAccount account) {
        Map<String, String> data = new TreeMap<>(OptionalFields.or(secret.getData()));
        data.put("ca.crt", encode(authorityPem));
        data.put("namespace", encode(secret.getMetadata().getNamespace()));
        if (OptionalFields.or(data.get("token"), "").isEmpty()) {
            data.put("token", encode(token(secret, account)));
        }
        if (accountUid(secret).isEmpty() || !data.equals(secret.getData())) {
            context.api()
                    .update(new SecretBuilder(secret)
                            .editMetadata()
                            .addToAnnotations(UID, account.getMetadata().getUid())
                            .endMetadata()
                            .withData(data)
                            .build());
        }
    }

    private String token(Secret secret, ServiceAccount account) {
        TokenRequest request = new TokenRequestBuilder()
                .withNewSpec()
                .withAudiences(List.of())
                .withExpirationSeconds(SECONDS)
                .withNewBoundObjectRef()
                .withApiVersion("v1")
                .withKind("Secret")
                .withName(secret.getMetadata().getName())
                .withUid(secret.getMetadata().getUid())
                .endBoundObjectRef()
                .endSpec()
                .build();
        return context.api()
                .client()
                .serviceAccounts()
                .inNamespace(account.getMetadata().getNamespace())
                .withName(account.getMetadata().getName())
                .tokenRequest(request)
                .getStatus()
                .getToken();
    }

    private static String encode(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }
}
