import{c as o,d as r,e as m,f as p}from"./part-YHKD7CM4.js";import"./part-BZT4UAVQ.js";export{p as PacketCard,o as useEnded,m as useIsDirect,r as useStateOf};
