package io.kvorum.cel;

import dev.cel.common.types.CelType;
import dev.cel.common.types.ListType;
import dev.cel.common.types.SimpleType;
import dev.cel.common.types.TypeParamType;
import io.kvorum.cel.Functions.Parameter;
import java.util.Collection;

/** Registers all Kubernetes CEL libraries. Stateless. */
final class KubernetesFunctions {
    static final Parameter<String> TEXT = new Parameter<>(SimpleType.STRING, String.class);
    static final Parameter<Long> INTEGER = new Parameter<>(SimpleType.INT, Long.class);
    static final Parameter<Boolean> BOOLEAN = new Parameter<>(SimpleType.BOOL, Boolean.class);
    static final CelType T = TypeParamType.create("T");
    static final Parameter<Object> ELEMENT = new Parameter<>(T, Object.class);

    @SuppressWarnings("rawtypes")
    static final Parameter<Collection> LIST = new Parameter<>(ListType.create(T), Collection.class);

    static final CelType TEXTS = ListType.create(SimpleType.STRING);

    private KubernetesFunctions() {}

    static Functions all() {
        Functions functions = new Functions();
        StringFunctions.addTo(functions);
        ListFunctions.addTo(functions);
        AddressFunctions.addTo(functions);
        UrlFunctions.addTo(functions);
        QuantityFunctions.addTo(functions);
        SemanticVersion.addTo(functions);
        FormatFunctions.addTo(functions);
        AuthorizerFunctions.addTo(functions);
        return functions;
    }
}
