"""Posts to a path of a node, and exits with 0 if the answer has the given status."""
import sys
from http.client import HTTPConnection

connection = HTTPConnection(sys.argv[1], timeout=10)
connection.request("POST", sys.argv[2])
sys.exit(connection.getresponse().status != int(sys.argv[3]))
