package dev.faultline.harness.run;

import com.sun.management.GarbageCollectionNotificationInfo;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import javax.management.ListenerNotFoundException;
import javax.management.NotificationEmitter;
import javax.management.NotificationListener;
import javax.management.openmbean.CompositeData;

/** Tracks the longest garbage collection pause of this JVM. */
final class GcPauses implements AutoCloseable {

  private final AtomicLong longestMillis = new AtomicLong();
  private final List<NotificationEmitter> emitters =
      ManagementFactory.getGarbageCollectorMXBeans().stream()
          .filter(NotificationEmitter.class::isInstance)
          .map(NotificationEmitter.class::cast)
          .toList();
  private final NotificationListener listener =
      (notification, _) -> {
        if (notification.getUserData() instanceof CompositeData data
            && notification
                .getType()
                .equals(GarbageCollectionNotificationInfo.GARBAGE_COLLECTION_NOTIFICATION)) {
          long millis = GarbageCollectionNotificationInfo.from(data).getGcInfo().getDuration();
          longestMillis.accumulateAndGet(millis, Math::max);
        }
      };

  GcPauses() {
    emitters.forEach(emitter -> emitter.addNotificationListener(listener, null, null));
  }

  long longestNanos() {
    return longestMillis.get() * 1_000_000;
  }

  @Override
  public void close() {
    for (NotificationEmitter emitter : emitters) {
      try {
        emitter.removeNotificationListener(listener);
      } catch (ListenerNotFoundException e) {
        throw new IllegalStateException("the GC listener is no longer registered", e);
      }
    }
  }
}
