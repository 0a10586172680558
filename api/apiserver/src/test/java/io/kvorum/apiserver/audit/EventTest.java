package io.kvorum.apiserver.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apiserver.audit.Rule.Recording;
import io.kvorum.model.Bytes;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EventTest {
    @ParameterizedTest
    @CsvSource({"METADATA, ''", "REQUEST, ''", "REQUEST_RESPONSE, true"})
    void eventIsMarkedTruncatedOnlyIfAnExpectedObjectIsOmitted(Level level, String truncated) {
        Event.Body answer = new Event.Body(Bytes.utf8(""), "application/json", true);
        Event event = new Event(Tree.object(), null, answer, new Recording(level, Set.of(), false));
        assertThat(Tree.text(event.complete(), "annotations", "audit.k8s.io/truncated"))
                .isEqualTo(truncated);
    }
}
