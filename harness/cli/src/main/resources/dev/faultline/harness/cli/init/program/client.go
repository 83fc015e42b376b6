// Performs Faultline's operations on the node at HOST:PORT. Print logs to standard error only.
package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"syscall"
)

type object = map[string]any

// Replace this function with calls of your client library.
func call(words ...any) (result any, err error) {
	connection, err := net.Dial("tcp", os.Args[1])
	if err == nil {
		defer connection.Close()
		fmt.Fprintln(connection, words...)
		err = json.NewDecoder(connection).Decode(&result)
	}
	return result, err
}

func handle(request object) (object, error) {
	switch request["type"] {
	case "init":
		return object{"type": "init_ok"}, nil
	case "read": // The value is nil if the key does not exist.
		value, err := call("get", request["key"])
		return object{"type": "read_ok", "value": value}, err
	case "write":
		_, err := call("set", request["key"], request["value"])
		return object{"type": "write_ok"}, err
	case "cas":
		if swapped, err := call("cas", request["key"], request["to"], request["from"]); swapped != true {
			return object{"type": "error", "code": 22}, err
		}
		return object{"type": "cas_ok"}, nil
	}
	return object{"type": "error", "code": 10}, nil // Not supported.
}

func main() {
	input := json.NewDecoder(os.Stdin)
	input.UseNumber()
	for message := (object{}); input.Decode(&message) == nil; {
		request := message["body"].(object)
		reply, err := handle(request)
		if errors.Is(err, syscall.ECONNREFUSED) { // Nothing was sent. Remove this if your library retries.
			reply = object{"type": "error", "code": 11, "text": err.Error()}
		} else if err != nil { // Code 13 is always safe: the operation may have taken effect.
			reply = object{"type": "error", "code": 13, "text": err.Error()}
		}
		reply["in_reply_to"] = request["msg_id"]
		json.NewEncoder(os.Stdout).Encode(object{"src": message["dest"], "dest": message["src"], "body": reply})
	}
}
