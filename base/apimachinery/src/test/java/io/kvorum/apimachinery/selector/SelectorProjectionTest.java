package io.kvorum.apimachinery.selector;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.model.Bytes;
import org.junit.jupiter.api.Test;

class SelectorProjectionTest {
    private final SelectorProjection projector = new SelectorProjection(FieldLabels.METADATA);

    private Bytes projection(String name, String app) {
        return projector.of(Bytes.utf8("{'metadata':{'name':'%s','namespace':'shop','labels':{'app':'%s'}},'data':{}}"
                .formatted(name, app)
                .replace('\'', '"')));
    }

    private boolean matches(Bytes projection, String labels, String fields) {
        return Selection.parse(FieldLabels.METADATA, labels, fields)
                .matches(projector.attributes(projection, "shop", "a"));
    }

    @Test
    void objectsWithTheSameLabelsShareAProjection() {
        assertThat(projection("a", "till")).isSameAs(projection("b", "till")).isNotEqualTo(projection("c", "web"));
    }

    @Test
    void nameAndNamespaceComeFromTheCaller() {
        Bytes shared = projection("b", "till");

        assertThat(matches(shared, "app=till", "metadata.name=a,metadata.namespace=shop"))
                .isTrue();
        assertThat(matches(shared, "app=web", "metadata.name=a")).isFalse();
        assertThat(matches(shared, "", "metadata.name=b")).isFalse();
        assertThat(matches(shared, "", "metadata.namespace!=shop")).isFalse();
    }
}
