package io.kvorum.apimachinery.openapi;

import java.util.List;

/** One path and its operations. {@code parameters} apply to every method. */
record PathItem(String path, String tag, List<Parameter> parameters, List<Operation> operations) {}
