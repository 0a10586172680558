package io.kvorum.etcdserver.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.ResponseOp;
import io.etcd.jetcd.api.TxnResponse;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import org.junit.jupiter.api.Test;

class ResponseBudgetTest {
    private static final RangeResponse LARGE = RangeResponse.newBuilder()
            .addKvs(KeyValue.newBuilder().setValue(ByteString.copyFrom(new byte[600_000])))
            .build();

    private final ResponseBudget budget = new ResponseBudget(1 << 20);

    /** A call whose client has not read the response yet. */
    private final class Call<Q, A> extends ServerCall<Q, A> {
        private final MethodDescriptor<Q, A> method;
        private final ServerCall.Listener<Q> listener;
        private String outcome = "";

        Call(MethodDescriptor<Q, A> method, A response) {
            this.method = method;
            this.listener = budget.interceptCall(this, new Metadata(), (call, _) -> {
                call.sendMessage(response);
                call.close(Status.OK, new Metadata());
                return new ServerCall.Listener<>() {};
            });
        }

        @Override
        public void sendMessage(A message) {
            outcome += "response ";
        }

        @Override
        public void close(Status status, Metadata trailers) {
            outcome += status.getCode();
        }

        @Override
        public MethodDescriptor<Q, A> getMethodDescriptor() {
            return method;
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public void request(int messages) {}

        @Override
        public void sendHeaders(Metadata headers) {}
    }

    private Call<?, ?> range(RangeResponse response) {
        return new Call<>(KVGrpc.getRangeMethod(), response);
    }

    @Test
    void largeReadIsRejectedUntilAnEarlierOneIsDeliveredOrCancelled() {
        Call<?, ?> first = range(LARGE);
        assertThat(range(LARGE).outcome).isEqualTo("RESOURCE_EXHAUSTED");
        assertThat(range(RangeResponse.getDefaultInstance()).outcome).isEqualTo("response OK");

        first.listener.onComplete();
        Call<?, ?> second = range(LARGE);
        assertThat(second.outcome).isEqualTo("response OK");

        second.listener.onCancel();
        assertThat(range(LARGE).outcome).isEqualTo("response OK");
    }

    @Test
    void transactionIsRejectedOnlyIfItWroteNothing() {
        range(LARGE);
        var txn = TxnResponse.newBuilder().addResponses(ResponseOp.newBuilder().setResponseRange(LARGE));
        assertThat(new Call<>(KVGrpc.getTxnMethod(), txn.build()).outcome).isEqualTo("RESOURCE_EXHAUSTED");

        txn.addResponses(ResponseOp.newBuilder().setResponsePut(PutResponse.getDefaultInstance()));
        assertThat(new Call<>(KVGrpc.getTxnMethod(), txn.build()).outcome).isEqualTo("response OK");
    }
}
