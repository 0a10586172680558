package io.kvorum.helmcontroller;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Kind;
import io.fabric8.kubernetes.model.annotation.Plural;
import io.fabric8.kubernetes.model.annotation.Singular;
import io.fabric8.kubernetes.model.annotation.Version;

/** Additional values for the HelmChart of the same name. Public because the client library instantiates it. */
@Group("helm.cattle.io")
@Version("v1")
@Kind("HelmChartConfig")
@Plural("helmchartconfigs")
@Singular("helmchartconfig")
public final class HelmChartConfig extends GenericKubernetesResource implements Namespaced {}
