package dev.faultline.harness.system.driver;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.ProtocolException;
import java.util.Arrays;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HttpResponseParserTest {

  /** In a response, {@code ~} stands for CRLF and {@code ^} for a bare LF. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          GET  | HTTP/1.1 200 OK~Content-Length: 2~~hi                                       | 200 [hi] reusable
          GET  | HTTP/1.1 200^content-length: 2^^hi                                          | 200 [hi] reusable
          GET  | HTTP/1.1 200 OK~Content-Length: 2~Content-Length: 2~~hi                     | 200 [hi] reusable
          GET  | HTTP/1.1 200 OK~Bad Name: 1~Content-Length: 2~~hi                           | 200 [hi] reusable
          GET  | HTTP/1.1 200 OK~no colon~Content-Length: 2~~hi                              | 200 [hi] reusable
          GET  | HTTP/1.1 200 OK~Transfer-Encoding: chunked~~1;a=b~h~1~i~0~Sum: 1~~          | 200 [hi] reusable
          GET  | HTTP/1.1 200 OK~Content-Length: 9~Transfer-Encoding: chunked~~2~hi~0~~      | 200 [hi] reusable
          GET  | HTTP/1.1 200 OK^Transfer-Encoding: chunked^^2~hi~0~~                        | 200 [hi] reusable
          GET  | HTTP/1.1 200 OK^Transfer-Encoding: chunked^^2^hi^0^^                        | malformed
          GET  | HTTP/1.1 100 Continue~~HTTP/1.1 204 No Content~~                            | 204 [] reusable
          HEAD | HTTP/1.1 200 OK~Content-Length: 2~~                                         | 200 [] reusable
          GET  | HTTP/1.1 200 OK~Connection: Close~Content-Length: 0~~                       | 200 [] closed
          GET  | HTTP/1.0 200 OK~Connection: keep-alive~Content-Length: 0~~                  | 200 [] closed
          GET  | HTTP/1.0 200 OK~Transfer-Encoding: chunked~~2~hi~0~~                        | 200 [hi] closed
          GET  | HTTP/1.1 200 OK~Content-Length: 1~~hi                                       | 200 [h] closed
          GET  | HTTP/1.1 200 OK~~hi                                                         | 200 [hi] closed
          GET  | HTTP/1.1 200 OK~Content-Length: 3~~hi                                       | incomplete
          GET  | HTTP/1.1 200 OK~Transfer-Encoding: chunked~~2~hi~                           | incomplete
          GET  | HTTP/1.1 100 Continue~~                                                     | incomplete
          GET  | HTTP/1.1 200 OK~Transfer-Encoding: chunked~~1~hi~0~~                        | malformed
          GET  | HTTP/1.1 200 OK~Content-Length: many~~                                      | malformed
          GET  | -ERR unknown command~                                                       | malformed
          """)
  void findsTheEndOfAResponseHoweverItIsSplit(String method, String response, String expected) {
    byte[] bytes = response.replace("~", "\r\n").replace('^', '\n').getBytes(UTF_8);
    for (int size = 1; size <= bytes.length; size++) {
      assertThat(parse(method, bytes, size)).as("%d bytes at a time", size).isEqualTo(expected);
    }
  }

  private static String parse(String method, byte[] bytes, int size) {
    HttpResponseParser parser = new HttpResponseParser(method);
    boolean isComplete = false;
    try {
      for (int at = 0; at < bytes.length; at += size) {
        isComplete =
            parser.accept(
                Arrays.copyOfRange(bytes, at, at + size), Math.min(size, bytes.length - at));
      }
    } catch (ProtocolException _) {
      return "malformed";
    }
    if (!isComplete && !parser.endsWithConnection()) {
      return "incomplete";
    }
    HttpReply answer = parser.response();
    return "%d [%s] %s"
        .formatted(
            answer.statusCode(), answer.body(), parser.isPersistent() ? "reusable" : "closed");
  }
}
