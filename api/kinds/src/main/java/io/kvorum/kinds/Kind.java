package io.kvorum.kinds;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.selector.FieldLabels;
import io.kvorum.apimachinery.table.TableLayout;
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
    /** A kind without specific behaviour. */
    Kind PLAIN = new Kind() {};

    /** Applies the defaults in place. */
    default void setDefaults(ObjectNode object) {}

    /** Returns the validation rules beyond those for metadata and the schema. */
    default KindRules rules() {
        return KindRules.NONE;
    }

    default Set<Trait> traits() {
        return Set.of();
    }

    /** Returns the dotted paths of the immutable fields. */
    default List<String> fixedFields() {
        return List.of();
    }

    /** Returns the fields whose IP address notation is validated. */
    default List<AddressField> addressFields() {
        return List.of();
    }

    /**
     * Returns the errors of an object's name; empty if it is valid. The rule depends on where names are used: in host names, URLs or
     * labels.
     */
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

    /** Returns true if the kind supports strategic merge patches. */
    default boolean takesStrategicMerge() {
        return true;
    }

    /** Returns the field paths of the {@code scale} subresource, if there is one. */
    default ScalePaths scale() {
        return ScalePaths.STANDARD;
    }

    /** The warning for every request to a deprecated version. */
    default Optional<String> deprecation() {
        return Optional.empty();
    }

    /** Returns the table layout that kubectl prints. */
    default TableLayout columns() {
        return TableLayout.PLAIN;
    }

    /** Returns the fields that field selectors support, in their stored form. */
    default FieldLabels selectableFields() {
        return FieldLabels.METADATA;
    }

    /** @param type the served API version */
    default VersionConversion conversion(ResourceType type) {
        return new VersionConversion.OfApiVersion(type);
    }
}
