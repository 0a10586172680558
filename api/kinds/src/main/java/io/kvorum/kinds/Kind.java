package io.kvorum.kinds;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.selector.FieldLabels;
import io.kvorum.apimachinery.table.Layout;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.apimachinery.validation.KindRules;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.node.ObjectNode;

/**
 * The server behaviour that is specific to one kind. Stateless.
 *
 * <p>The kind's names, verbs, storage location and fields are in the type catalogue.
 */
public interface Kind extends Strategy {
    /** Of a kind that has nothing of its own. */
    Kind PLAIN = new Kind() {};

    /** Fills in, in place, what a client left out. */
    default void setDefaults(ObjectNode object) {}

    /** What its objects must fulfil, beyond the rules of metadata and the values that the schema allows. */
    default KindRules rules() {
        return KindRules.NONE;
    }

    /** Where it differs from most in a plain yes. */
    default Set<Trait> traits() {
        return Set.of();
    }

    /** The dotted paths of fields that never change. */
    default List<String> fixedFields() {
        return List.of();
    }

    /** Whose notation is judged for all kinds alike. */
    default List<AddressField> addressFields() {
        return List.of();
    }

    /** What is wrong with an object's name; nothing for a good one. Kinds differ by where their names end up: host names, URLs, labels. */
    default List<String> checkName(String name) {
        return Names.dns1123Subdomain(name);
    }

    default boolean countsGenerations() {
        return !traits().contains(Trait.WITHOUT_GENERATION);
    }

    default boolean isCreatedByUpdate() {
        return traits().contains(Trait.CREATED_BY_UPDATE);
    }

    default boolean needsVersionToUpdate() {
        return traits().contains(Trait.NEEDS_VERSION_TO_UPDATE);
    }

    default boolean isNamedInLists() {
        return traits().contains(Trait.NAMED_IN_LISTS);
    }

    /** Whether its lists have merge keys, so that a strategic merge patch has a meaning. */
    default boolean takesStrategicMerge() {
        return true;
    }

    /** Where the {@code scale} subresource, if there is one, finds its numbers. */
    default ScalePaths scale() {
        return ScalePaths.STANDARD;
    }

    /** The warning for every request to a deprecated version. */
    default Optional<String> deprecation() {
        return Optional.empty();
    }

    /** The table that kubectl prints. */
    default Layout columns() {
        return Layout.PLAIN;
    }

    /** The fields that lists and watches can select by, as they are stored. */
    default FieldLabels selectableFields() {
        return FieldLabels.METADATA;
    }

    /** @param type the version that is served */
    default VersionConversion conversion(ResourceType type) {
        return new VersionConversion.OfApiVersion(type);
    }
}
