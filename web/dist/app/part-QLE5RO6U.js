import{c as o,d as r,e as m,f as p}from"./part-AWIQEH3N.js";import"./part-IS74MAH7.js";export{p as PacketCard,o as useEnded,m as useIsDirect,r as useStateOf};
