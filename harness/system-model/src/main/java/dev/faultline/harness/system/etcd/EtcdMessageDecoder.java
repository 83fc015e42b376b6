package dev.faultline.harness.system.etcd;

import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import dev.faultline.harness.system.MessageDecoder;
import io.etcd.jetcd.api.PutRequest;
import java.util.List;
import java.util.Optional;

/** Decodes the etcd v3 API, and the Raft messages of etcd's peer protocol. */
public final class EtcdMessageDecoder implements MessageDecoder {

  @Override
  public Optional<List<Decoded>> decodeHttpBody(String target, boolean isRequest, byte[] body) {
    if (!EtcdRaftDecoder.accepts(target)) {
      return Optional.empty();
    }
    // A stream without messages has only carried heartbeats of the link, which are not worth
    // showing.
    boolean isStream = !isRequest && EtcdRaftDecoder.isStream(target);
    return Optional.of(EtcdRaftDecoder.decode(target, body))
        .filter(messages -> isStream || !messages.isEmpty());
  }

  @Override
  public Optional<String> decodeGrpcMessage(String path, boolean isRequest, byte[] message) {
    for (ServiceDescriptor service : PutRequest.getDescriptor().getFile().getServices()) {
      for (MethodDescriptor method : service.getMethods()) {
        if (path.equals("/" + service.getFullName() + "/" + method.getName())) {
          return Optional.of(
              ApiMessageText.of(
                  isRequest ? method.getInputType() : method.getOutputType(), message));
        }
      }
    }
    return Optional.empty();
  }
}
