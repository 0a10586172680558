package io.kvorum.kinds;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Updates that depend on a stored state which a dry run cannot set up. */
final class StoredObjectRulesTest {
    private static String configMap(String finalizers) {
        return "{'metadata':{'name':'a','namespace':'n','finalizers':[%s]}}".formatted(finalizers);
    }

    private static String claim(String size, String spec, String status) {
        return ("{'metadata':{'name':'a','namespace':'n'},'spec':{'accessModes':['ReadWriteOnce'],'resources':{'requests':{'storage':'%s'}}%s},"
                        + "'status':{'phase':'Bound','capacity':{'storage':'2Gi'}%s}}")
                .formatted(size, spec, status);
    }

    @Test
    void storedFinalizerWithoutADomainMayBeKeptReorderedOrRemovedButNotAdded() {
        String stored = configMap("'example.com/a','hold'");

        assertThat(ValidationFixture.update("v1", "configmaps", stored, configMap("'hold'")))
                .isEmpty();
        assertThat(ValidationFixture.update("v1", "configmaps", stored, configMap("")))
                .isEmpty();
        assertThat(ValidationFixture.update("v1", "configmaps", stored, configMap("'hold','keep'")))
                .singleElement()
                .asString()
                .startsWith("metadata.finalizers[1]: Invalid value: \"keep\"");
    }

    @Test
    void aClaimWithAStoredInvalidSelectorCanGrow() {
        String selector = ",'selector':{'matchExpressions':[{'key':'a','operator':'in'}]}";

        assertThat(ValidationFixture.update(
                        "v1", "persistentvolumeclaims", claim("2Gi", selector, ""), claim("3Gi", selector, "")))
                .isEmpty();
    }

    @Test
    void anAppliedAttributesClassCanBeReplacedButNotRemoved() {
        String applied = ",'currentVolumeAttributesClassName':'a'";
        String stored = claim("2Gi", ",'volumeAttributesClassName':'a'", applied);

        assertThat(ValidationFixture.update(
                        "v1",
                        "persistentvolumeclaims",
                        stored,
                        claim("2Gi", ",'volumeAttributesClassName':'b'", applied)))
                .isEmpty();
        assertThat(ValidationFixture.update("v1", "persistentvolumeclaims", stored, claim("2Gi", "", applied)))
                .singleElement()
                .asString()
                .startsWith("spec.volumeAttributesClassName: Forbidden");
    }
}
