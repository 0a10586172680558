package io.kvorum.apiserver;

import io.kvorum.http.Endpoint;
import io.kvorum.http.Exchange;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** Canned metrics.k8s.io/v1beta1 responses for one node and one pod, with their discovery documents. */
final class MetricsApi implements Endpoint {
    private static final String API = "/apis/metrics.k8s.io/v1beta1";
    private static final String KIND = "'x-kubernetes-group-version-kind':"
            + "[{'group':'metrics.k8s.io','kind':'NodeMetrics','version':'v1beta1'}]";
    private static final String SCHEMA =
            "{'io.k8s.metrics.NodeMetrics':{'type':'object','description':'What a node uses.',"
                    + "'properties':{'usage':{'type':'object','description':'Its processors and memory.'}}," + KIND
                    + "}}";

    private static final Map<String, String> ANSWERS = Map.of(
            API,
            "{'kind':'APIResourceList','apiVersion':'v1','groupVersion':'metrics.k8s.io/v1beta1','resources':["
                    + "{'name':'nodes','singularName':'','namespaced':false,'kind':'NodeMetrics','verbs':['get','list']},"
                    + "{'name':'pods','singularName':'','namespaced':true,'kind':'PodMetrics','verbs':['get','list']}]}",
            API + "/nodes",
            "{'kind':'NodeMetricsList','apiVersion':'metrics.k8s.io/v1beta1','metadata':{},'items':["
                    + "{'metadata':{'name':'box'},'timestamp':'2026-01-01T00:00:00Z','window':'10s',"
                    + "'usage':{'cpu':'250m','memory':'512Mi'}}]}",
            API + "/namespaces/web/pods",
            "{'kind':'PodMetricsList','apiVersion':'metrics.k8s.io/v1beta1','metadata':{},'items':["
                    + "{'metadata':{'name':'busy','namespace':'web'},'timestamp':'2026-01-01T00:00:00Z','window':'10s',"
                    + "'containers':[{'name':'c','usage':{'cpu':'7m','memory':'20Mi'}}]}]}",
            "/openapi/v3",
            "{'paths':{'apis/metrics.k8s.io/v1beta1':{'serverRelativeURL':'/openapi/v3" + API + "?hash=1'},"
                    + "'apis/other.test/v1':{'serverRelativeURL':'/openapi/v3/apis/other.test/v1?hash=1'}}}",
            "/openapi/v3" + API,
            "{'openapi':'3.0.0','info':{'title':'m','version':'1'},'paths':{'" + API + "/nodes':{'get':{"
                    + "'x-kubernetes-action':'list','x-kubernetes-group-version-kind':"
                    + "{'group':'metrics.k8s.io','kind':'NodeMetrics','version':'v1beta1'},"
                    + "'responses':{'200':{'description':'OK'}}}}},'components':{'schemas':" + SCHEMA + "}}",
            "/openapi/v2",
            "{'swagger':'2.0','info':{'title':'m','version':'1'},'paths':{'" + API + "/nodes':{'get':{"
                    + "'responses':{'200':{'description':'OK'}}}},'/apis/other.test/v1/':{}},'definitions':" + SCHEMA
                    + "}");

    @Override
    public void handle(Exchange exchange) throws IOException {
        String answer = ANSWERS.get(exchange.path());
        exchange.respond(
                answer == null ? 404 : 200,
                "application/json",
                (answer == null ? "{}" : answer.replace('\'', '"')).getBytes(StandardCharsets.UTF_8));
    }
}
