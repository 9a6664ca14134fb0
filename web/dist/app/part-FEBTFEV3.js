import{c as o,d as r,e as m,f as p}from"./part-HBP6OZ2Q.js";import"./part-ALEBXD2K.js";export{p as PacketCard,o as useEnded,m as useIsDirect,r as useStateOf};
