package io.kvorum.kinds.storage;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.kinds.core.volume.PersistentVolumeRules;
import io.kvorum.kinds.core.volume.VolumeSourceRules;
import java.nio.charset.StandardCharsets;
import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/** Validates VolumeAttachments. */
final class VolumeAttachmentRules implements KindRules {
    private static final String ONE_SOURCE = "must specify exactly one of inlineVolumeSpec and persistentVolumeName";
    private static final int MAX_METADATA_BYTES = 256 << 10;
    private static final int MAX_MESSAGE_BYTES = 1024;

    @Override
    public void check(ObjectNode object, ValidationErrors problems) {
        Field spec = Field.root(object, problems).get("spec");
        spec.get("attacher").require();
        spec.get("nodeName").check(Names::dns1123Subdomain);
        Field source = spec.get("source");
        Field name = source.get("persistentVolumeName");
        Field inline = source.get("inlineVolumeSpec");
        if (name.isPresent() && inline.isPresent()) {
            source.forbidden(ONE_SOURCE);
        } else if (name.isPresent()) {
            name.require();
        } else if (inline.isPresent()) {
            PersistentVolumeRules.inlineSpec(inline);
        } else {
            source.required(ONE_SOURCE);
        }
    }

    @Override
    public void checkNew(ObjectNode object, ValidationErrors problems) {
        Field spec = Field.root(object, problems).get("spec");
        VolumeSourceRules.driverName(spec.get("attacher"));
        spec.get("source", "persistentVolumeName").checkIfPresent(Names::dns1123Subdomain);
    }

    @Override
    public void checkStatus(ObjectNode object, ValidationErrors problems) {
        Field status = Field.root(object, problems).get("status");
        Field metadata = status.get("attachmentMetadata");
        long bytes = Tree.textMap(metadata.value()).entrySet().stream()
                .mapToLong(entry -> (entry.getKey() + entry.getValue()).getBytes(StandardCharsets.UTF_8).length)
                .sum();
        if (bytes > MAX_METADATA_BYTES) {
            problems.tooLong(metadata.place(), MAX_METADATA_BYTES);
        }
        for (String error : List.of("attachError", "detachError")) {
            status.get(error, "message").maxBytes(MAX_MESSAGE_BYTES);
            status.get(error, "errorCode").notNegative();
        }
    }
}
