package io.kvorum.kinds.core.volume;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.apimachinery.status.ApiStatus.Cause;
import io.kvorum.apimachinery.validation.ValidationErrors;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

final class PersistentVolumeClaimTest {
    private static final String SNAPSHOT = "{'apiGroup':'snapshot.storage.k8s.io','kind':'VolumeSnapshot','name':'s'}";
    private final PersistentVolumeClaim kind = new PersistentVolumeClaim();

    private static ObjectNode claim(String source) {
        String json = "{'spec':{'accessModes':['ReadWriteOnce'],'resources':{'requests':{'storage':'1Gi'}}%s}}"
                .formatted(source.isEmpty() ? "" : "," + source);
        return (ObjectNode) new ObjectMapper().readTree(json.replace('\'', '"'));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "'dataSource':" + SNAPSHOT + "|'dataSource':" + SNAPSHOT + ",'dataSourceRef':" + SNAPSHOT,
                "'dataSourceRef':" + SNAPSHOT + "|'dataSource':" + SNAPSHOT + ",'dataSourceRef':" + SNAPSHOT,
                "'dataSourceRef':{'apiGroup':'a.b','kind':'Backup','name':'b','namespace':'c'}" + "|~~",
                "'dataSource':{'apiGroup':'a.b','kind':'Backup','name':'b'}|~~"
            })
    void dataSourceAndDataSourceRefAreKeptInSync(String given, String kept) {
        ObjectNode claim = claim(given);

        kind.prepareCreate(claim);

        assertThat(claim.get("spec")).isEqualTo(claim(kept).get("spec"));
    }

    @Test
    void claimStoredWithOnlyDataSourceOrDataSourceRefCanStillBeUpdated() {
        ObjectNode stored = claim("'dataSource':" + SNAPSHOT);
        ObjectNode next = stored.deepCopy();
        kind.prepareUpdate(next, stored);

        assertThat(changes(next, stored)).isEmpty();
        assertThat(changes(claim(""), stored)).hasSize(1);
    }

    private List<Cause> changes(ObjectNode next, ObjectNode before) {
        ValidationErrors problems = new ValidationErrors();
        kind.rules().checkChange(next, before, problems);
        return problems.causes();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "'dataSource':{'kind':'PersistentVolumeClaim','name':'a'},'dataSourceRef':" + SNAPSHOT
                        + "|must match dataSourceRef",
                "'dataSourceRef':{'kind':'ConfigMap','name':'a'}"
                        + "|must be 'PersistentVolumeClaim' when referencing the default apiGroup"
            })
    void invalidDataSourceIsRejected(String source, String why) {
        ValidationErrors problems = new ValidationErrors();
        kind.rules().check(claim(source), problems);
        assertThat(problems.causes())
                .singleElement()
                .satisfies(cause -> assertThat(cause.message()).endsWith(why));
    }
}
