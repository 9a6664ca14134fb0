import{c as o,d as r,e as m,f as p}from"./part-D4BIMFBE.js";import"./part-B3AMS7JK.js";export{p as PacketCard,o as useEnded,m as useIsDirect,r as useStateOf};
