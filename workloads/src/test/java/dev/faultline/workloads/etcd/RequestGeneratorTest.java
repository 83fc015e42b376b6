package dev.faultline.workloads.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.WatchGrpc;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RequestGeneratorTest {

  @Test
  void setsEveryFieldAndEnumValue() {
    RequestGenerator generator =
        new RequestGenerator(new SplittableRandom(1), List.of(2L, 3L), List.of(1L));
    Set<String> declared = new TreeSet<>();
    Set<String> used = new TreeSet<>();
    for (EtcdCall call : EtcdCall.values()) {
      addDeclared(call.requestType(), declared);
      for (int i = 0; i < 200; i++) {
        addUsed(generator.next(call), used);
      }
    }

    assertThat(declared)
        .contains("etcdserverpb.Compare.lease", "etcdserverpb.WatchCreateRequest.fragment");
    assertThat(used).containsAll(declared);
  }

  @Test
  void hasACallForEveryMethodOfTheServices() {
    List<String> methods =
        Stream.of(KVGrpc.getServiceDescriptor(), LeaseGrpc.getServiceDescriptor())
            .flatMap(service -> service.getMethods().stream())
            .map(MethodDescriptor::getFullMethodName)
            .toList();

    assertThat(EtcdCall.values())
        .extracting(call -> call.method().getFullMethodName())
        .containsAll(methods)
        .contains(WatchGrpc.getWatchMethod().getFullMethodName());
  }

  private static void addDeclared(Descriptor type, Set<String> names) {
    for (FieldDescriptor field : type.getFields()) {
      if (names.add(field.getFullName()) && field.getType() == FieldDescriptor.Type.MESSAGE) {
        addDeclared(field.getMessageType(), names);
      } else if (field.getType() == FieldDescriptor.Type.ENUM) {
        field.getEnumType().getValues().forEach(value -> names.add(value.getFullName()));
      }
    }
  }

  private static void addUsed(Object value, Set<String> names) {
    switch (value) {
      case Message message -> {
        message
            .getAllFields()
            .forEach((field, nested) -> {
              names.add(field.getFullName());
              addUsed(nested, names);
            });
        // An enum's first value is the default, which is not listed as set.
        message.getDescriptorForType().getFields().stream()
            .filter(field -> field.getType() == FieldDescriptor.Type.ENUM)
            .forEach(field -> addUsed(message.getField(field), names));
      }
      case List<?> list -> list.forEach(each -> addUsed(each, names));
      case EnumValueDescriptor constant -> names.add(constant.getFullName());
      default -> {}
    }
  }
}
