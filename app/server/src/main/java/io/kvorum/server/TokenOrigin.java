package io.kvorum.server;

import io.kvorum.certificates.TokenConfirmation;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.pki.ServerToken;
import io.kvorum.server.config.ServerConfig;
import io.kvorum.store.Store;
import io.kvorum.store.StoreException;
import io.kvorum.supervisor.ServerComponent;
import java.util.function.Supplier;

/** Records whether the operator has supplied the cluster's token. A server that joins cannot tell, because it needs a token either way. */
final class TokenOrigin implements ServerComponent {
    private final BackgroundTask task;

    TokenOrigin(ServerConfig config, Store store, Supplier<String> password) {
        String given = config.tokens().token();
        this.task = BackgroundTask.named("token-origin")
                .untilSuccess()
                .expecting(StoreException.class)
                .build(() -> {
                    if (!config.cluster().joins()) {
                        String current = password.get();
                        new TokenConfirmation(store)
                                .settle(
                                        current,
                                        given != null
                                                && ServerToken.parse(given).hasPassword(current));
                    }
                });
    }

    @Override
    public String name() {
        return "token origin";
    }

    @Override
    public void start() {
        task.start();
    }

    @Override
    public void close() {
        task.close();
    }
}
