package io.kvorum.certificates;

import io.kvorum.model.task.BackgroundTask;
import io.kvorum.pki.ServerToken;
import io.kvorum.store.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/**
 * Corrects a server token that YAML parsed as a guessable number, such as Infinity for {@code 12e4567}: if the cluster uses that number,
 * the token is rotated to the configured text. Runs in the background as soon as the store accepts writes.
 */
public final class NumericTokenCorrection implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NumericTokenCorrection.class);
    private static final Duration RETRY = Duration.ofSeconds(1);

    private final BackgroundTask task;

    private NumericTokenCorrection(TokenRotation rotation, String typed) {
        this.task = BackgroundTask.named("numeric-token-correction")
                .untilSuccess()
                .backoff(RETRY, RETRY)
                .expecting(StoreException.class, IOException.class, UncheckedIOException.class)
                .uninterruptible()
                .build(() -> correct(rotation, typed));
    }

    /** @param given a password or a full token; null for none */
    static NumericTokenCorrection start(TokenRotation rotation, @Nullable String given) {
        String typed = given == null ? "" : ServerToken.parse(given).password();
        var correction = new NumericTokenCorrection(rotation, typed);
        if (numberIn(typed).filter(rotation.password()::equals).isPresent()) {
            correction.task.start();
        }
        return correction;
    }

    /** Returns the result of parsing the password as a YAML number; empty if parsing does not change the password. */
    public static Optional<String> numberIn(String password) {
        try {
            Object loaded = new Load(LoadSettings.builder().build()).loadFromString(password);
            return loaded instanceof Number number && !number.toString().equals(password)
                    ? Optional.of(number.toString())
                    : Optional.empty();
        } catch (YamlEngineException | NumberFormatException noYaml) {
            return Optional.empty();
        }
    }

    private static void correct(TokenRotation rotation, String typed) throws IOException {
        List<String> unreached = rotation.rotate(typed);
        LOG.atWarn()
                .addKeyValue("serversNotReached", unreached)
                .log("replaced a guessable numeric server token with the text in the configuration; joined nodes keep "
                        + "working, new nodes need the token in server/token");
    }

    @Override
    public void close() {
        task.cancel();
    }
}
