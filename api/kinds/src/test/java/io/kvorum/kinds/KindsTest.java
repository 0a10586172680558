package io.kvorum.kinds;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.apimachinery.type.GroupVersion;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.apimachinery.type.VersionPriority;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class KindsTest {
    private static CustomResource custom(String group, String version, String plural) {
        return new CustomResource(Samples.type(group, version, "Thing", plural, "s", true), Map.of(), new Kind() {});
    }

    @Test
    void addedGroupsSortByNameAfterBuiltInGroupsAndVersionsByPriority() {
        Kinds more = Samples.KINDS.with(List.of(
                custom("z.example.com", "v1", "things"),
                custom("a.example.com", "v1beta1", "things"),
                custom("a.example.com", "v2", "things")));

        List<GroupVersion> all = more.groupVersions();
        assertThat(all.subList(Samples.KINDS.groupVersions().size(), all.size()))
                .extracting(GroupVersion::apiVersion)
                .containsExactly("a.example.com/v2", "a.example.com/v1beta1", "z.example.com/v1");
        assertThat(more.contentHash(all.getLast())).isNotEqualTo(more.contentHash(all.get(all.size() - 2)));
    }

    @Test
    void customKindDoesNotReplaceABuiltInKind() {
        ResourceType pods = Samples.KINDS
                .resource(new GroupVersion("", "v1").resource("pods"))
                .orElseThrow();

        Kinds same = Samples.KINDS.with(List.of(custom("", "v1", "pods")));

        assertThat(same.resource(pods.id())).contains(pods);
        assertThat(same.of(pods)).isEqualTo(Samples.KINDS.of(pods));
    }

    @Test
    void stableVersionsComeBeforeBetaAndAlpha() {
        assertThat(Stream.of("v1alpha1", "foo", "v1", "v2beta1", "v10", "v2", "v2beta2", "bar")
                        .sorted(VersionPriority.PREFERRED_FIRST))
                .containsExactly("v10", "v2", "v1", "v2beta2", "v2beta1", "v1alpha1", "bar", "foo");
    }
}
